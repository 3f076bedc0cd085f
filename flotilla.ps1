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

# Returns the name by which the container knows a path of the host. Other text stays as it is.
function Convert-Argument([string]$text) {
  $path = if ($text -match '[./\\]') { Get-FullPath $text $here }
  if (!$path -or !(Test-Path -LiteralPath (Split-Path $path))) { return $text }

  if (Test-Within $path $workspace) {
    if ($text -notmatch '[/\\]') { return $text }
    return '/workspace' + $path.Substring($workspace.Length)
  }
  if (!(Test-Path -LiteralPath $path)) { return $text }

  if (Test-Within $path $examples) {
    docker cp $examples "${container}:/opt/flotilla" | Out-Null
    if ($LASTEXITCODE) { exit $LASTEXITCODE }
    return '/opt/flotilla/examples' + $path.Substring($examples.Length)
  }
  if ($text.StartsWith('/') -and !(Test-Within $path $HOME)) { return $text }
  Stop-WithError "the cluster in Docker can't see $text. Copy it into $workspace"
}

if (!(Get-Command docker -ErrorAction Ignore)) { Stop-WithError 'Flotilla needs Docker' }

if ($args.Count -and $args[0] -eq 'up') {
  if ($args.Count -gt 1) {
    Stop-WithError 'the cluster in Docker takes its options from variables. See docs/guides/docker.md#variables'
  }
  Invoke-Compose up --wait
  if ($LASTEXITCODE) {
    Invoke-Compose logs --no-log-prefix --tail 20 flotilla
    exit 1
  }
  "The cluster is up. Its dashboard is at $(Invoke-Compose exec -T flotilla flotilla open --print)"
  'Next, try: ./flotilla status'
  exit 0
}

$container = Invoke-Compose ps --quiet flotilla
if ($LASTEXITCODE) { exit $LASTEXITCODE }
if (!$container) { Stop-WithError "the cluster isn't running. Start it with: ./flotilla up" }

$here = Get-FullPath . $PWD.ProviderPath
$examples = Get-FullPath examples $root
$workspace = Get-FullPath (docker exec $container printenv FLOTILLA_HOST_WORKSPACE) $root
$directory = '/workspace'
if (Test-Within $here $workspace) { $directory += $here.Substring($workspace.Length) }

$translated = @()
foreach ($argument in $args) {
  # PowerShell parses a,b as a list.
  $text = $argument -join ','
  $translated += if ($args[0] -in 'ssh', 'etcdctl') { $text }
  elseif ($text -match '^(--[^=]*=)(.*)$') { $Matches[1] + (Convert-Argument $Matches[2]) }
  else { Convert-Argument $text }
}

$isPiped = $MyInvocation.ExpectingInput
$isTerminal = !($isPiped -or [Console]::IsInputRedirected -or [Console]::IsOutputRedirected)
$flags = if ($isTerminal) { '-it' } else { '-i' }
$command = @('exec', $flags, "--workdir=$directory", $container, 'flotilla') + $translated
if ($isPiped) { $input | docker @command } else { docker @command }
exit $LASTEXITCODE
