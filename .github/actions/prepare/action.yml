name: Prepare the runner
description: Provides what `npm test` can't install by itself on Ubuntu 24.04.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v4
      with:
        node-version: 26
        cache: npm
    - name: Allow user namespaces, which clusters without root need
      shell: bash
      run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
    - name: Install Chromium, which Ubuntu only has as a snap
      shell: bash
      run: |
        npm ci
        npx playwright-core install --with-deps --no-shell chromium
        sudo ln -sf "$(node -p 'require("playwright-core").chromium.executablePath()')" /usr/bin/chromium
    - name: Install Debian's keys, with which mmdebstrap verifies the databases' packages
      shell: bash
      run: sudo apt-get install -y debian-archive-keyring
    - name: Install kubectl and Helm, whose npm packages only have binaries for amd64
      if: runner.arch == 'ARM64'
      shell: bash
      run: |
        for minor in 1.27 1.36; do
          directory=/root/.cache/flotilla/clients/$minor/kubectl
          url=https://dl.k8s.io/release/$(curl -fsSL "https://dl.k8s.io/release/stable-$minor.txt")/bin/linux/arm64/kubectl
          curl -fsSLo "$RUNNER_TEMP/kubectl" "$url"
          echo "$(curl -fsSL "$url.sha256")  $RUNNER_TEMP/kubectl" | sha256sum --check
          sudo install -D "$RUNNER_TEMP/kubectl" "$directory/kubectl"
        done
        curl -fsSL https://get.helm.sh/helm-v4.0.0-linux-arm64.tar.gz | tar -xz -C "$RUNNER_TEMP"
        sudo install -D "$RUNNER_TEMP/linux-arm64/helm" /root/.cache/flotilla/clients/1.36/helm/helm
