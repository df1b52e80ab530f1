name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  checks:
    uses: ./.github/workflows/checks.yaml

  release:
    needs: checks
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with: { node-version: 24 }
      - name: Pack a tarball that knows its image
        run: |
          version=$(node -p 'require("./package.json").version')
          if [ "v$version" != "$GITHUB_REF_NAME" ]; then
            echo "The tag is $GITHUB_REF_NAME, but package.json has the version $version. Tag v$version, or change the version."
            exit 1
          fi
          image="ghcr.io/${GITHUB_REPOSITORY,,}:$version"
          echo "IMAGE=$image" >>"$GITHUB_ENV"
          npm pkg set config.image="$image"
          npm pack
          tar -xzf "slipway-$version.tgz" -C "$RUNNER_TEMP"
      - uses: docker/setup-qemu-action@v4
      - uses: docker/setup-buildx-action@v4
      - uses: docker/login-action@v4
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - name: Push the image, built from that tarball
        run: docker buildx build --platform linux/amd64,linux/arm64 --tag "$IMAGE" --push "$RUNNER_TEMP/package"
      - name: Attach the tarball
        run: gh release create "$GITHUB_REF_NAME" slipway-*.tgz --verify-tag --notes "The image of this release is $IMAGE."
        env:
          GH_TOKEN: ${{ github.token }}
