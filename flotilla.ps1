# Runs a command of `./flotilla` in the cluster of docker-compose.yml. It is the counterpart of
# deploy/in-compose.sh for PowerShell, and its comments are there.
$root = $PSScriptRoot

function Stop-WithError($message) {
  [Console]::Error.WriteLine("error: $message")
  exit 2
}

function Invoke-Compose {
  Push-Location -LiteralPath $root
  try { docker compose @args } finally { Pop-Location }
}

# Returns an absolute path with forward slashes, or nothing if the text can't be a path.
function Get-FullPath($path, $base) {
  try {
    [IO.Path]::GetFullPath([IO.Path]::Combine($base, $path)).Replace('\', '/').TrimEnd('/')
  } catch {}
}

function Test-Within($path, $directory) {
  "$path/".StartsWith("$directory/", [StringComparison]::OrdinalIgnoreCase)
}

# Returns whether an argument is evidently a path of the user's, and not a name such as pod/web.
function Test-HostPath($text, $path) {
  $exists = Test-Path -LiteralPath $path
  if ($text -match '^(\.\.?$|(\.\.?|workspace)[/\\]|[A-Za-z]:\\)') { return $true }
  if ($text.StartsWith('/')) {
    if ($root, $workspace, $HOME | Where-Object { Test-Within $path $_ }) { return $true }
  } elseif ($text -match '[./\\]') {
    return $exists
  }
  $exists -and $command -eq 'check' -and $text -ne 'check'
}

# Returns the name by which the container knows a path of the host. Other text stays as it is.
function Convert-Argument([string]$text) {
  $path = if ($text) { Get-FullPath $text $here }
  if (!$path -or !(Test-HostPath $text $path)) { return $text }

  if (Test-Within $path $workspace) {
    if ((Test-Within $here $workspace) -and $text -notmatch '[/\\]') { return $text }
    return '/workspace' + $path.Substring($workspace.Length)
  }
  if ((Test-Within $path $examples) -and (Test-Path -LiteralPath $path)) {
    return '/opt/flotilla/examples' + $path.Substring($examples.Length)
  }
  Stop-WithError "the cluster in Docker can't see $text. Use a path in $workspace"
}

# Returns the words that a program would get for an argument. PowerShell parses a,b as a list, and
# leaves wildcards and ~ to scripts.
function Expand-Argument($argument) {
  if (@($argument)[0] -is [IO.FileSystemInfo]) { return $argument.FullName }
  $text = $argument -join ','
  if ($text -match '^~[/\\]') { $text = $HOME + $text.Substring(1) }
  if ($text -match '[/\\].*\*' -and (Test-Path $text)) { return (Resolve-Path $text).ProviderPath }
  $text
}

if (!(Get-Command docker -ErrorAction Ignore)) { Stop-WithError 'Flotilla needs Docker' }

$command = if ($args.Count) { $args[0] }
$isPiped = $MyInvocation.ExpectingInput
if ($isPiped -and $command -eq 'image') {
  Stop-WithError 'PowerShell would pipe the image as text. Use a file: docker save -o workspace/image.tar IMAGE'
}
if ($command -eq 'down' -and "$args" -notmatch '--state-dir') {
  Stop-WithError 'the cluster is in Docker. Delete it, with its snapshots, with: docker compose down -v'
}
if ($command -eq 'up') {
  foreach ($argument in $args) {
    if ("$argument" -match '^--(blank|control-planes|from|runtime|upstream|api-port|services-port|node-ports)(=|$)') {
      $variable = 'FLOTILLA_' + $Matches[1].ToUpperInvariant().Replace('-', '_')
      Stop-WithError "in Docker, --$($Matches[1]) is the variable $variable in the file .env. See docs/guides/docker.md#variables"
    }
  }
  if ($args.Count -eq 1 -or !(Invoke-Compose ps --quiet flotilla)) {
    Invoke-Compose up --wait
    if ($LASTEXITCODE) {
      Invoke-Compose logs --no-log-prefix --tail 20 flotilla
      exit 1
    }
  }
  if ($args.Count -eq 1) {
    "The cluster is up. Its dashboard is at $(Invoke-Compose exec -T flotilla flotilla open --print)"
    'Next, try: ./flotilla status'
    exit 0
  }
}

$container = Invoke-Compose ps --quiet flotilla
if ($LASTEXITCODE) { exit $LASTEXITCODE }
if (!$container) {
  Stop-WithError "this command runs in the cluster's container. Start it with: docker compose up --wait"
}

$here = Get-FullPath . $PWD.ProviderPath
$examples = Get-FullPath examples $root
$workspace = docker exec $container sh -c 'echo $FLOTILLA_HOST_WORKSPACE'
if ($LASTEXITCODE) { Stop-WithError "the cluster's container doesn't respond. $workspace" }
$workspace = Get-FullPath $workspace $root
$directory = '/workspace'
if (Test-Within $here $workspace) { $directory += $here.Substring($workspace.Length) }

$translated = @(foreach ($argument in $args) { $argument -join ',' })
if ($command -notin 'ssh', 'etcdctl') {
  $translated = @()
  $isForPod = $false
  foreach ($text in @(foreach ($argument in $args) { Expand-Argument $argument })) {
    if ($text -eq '--') { $isForPod = $true }
    $translated += if ($isForPod) { $text }
    elseif ($text -match '^(--[^=]*=)(.*)$') { $Matches[1] + (Convert-Argument $Matches[2]) }
    else { Convert-Argument $text }
  }
  if ($translated -like '*/opt/flotilla/examples*') {
    docker exec $container rm -rf /opt/flotilla/examples
    docker cp $examples "${container}:/opt/flotilla" | Out-Null
    if ($LASTEXITCODE) { exit $LASTEXITCODE }
  }
}

$isTerminal = !($isPiped -or [Console]::IsInputRedirected -or [Console]::IsOutputRedirected)
$flags = if ($isTerminal) { '-it' } else { '-i' }
if ($command -notin 'kubectl', 'helm') { $translated = @('flotilla') + $translated }
$exec = @('exec', $flags, '--env=FLOTILLA_LAUNCHER=./flotilla', "--workdir=$directory", $container) + $translated
if ($isPiped) { $input | docker @exec } else { docker @exec }
exit $LASTEXITCODE
