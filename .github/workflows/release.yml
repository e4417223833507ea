name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  release:
    needs: ci
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
      - name: Check the tag
        run: |
          version=$(sed -n 's|.*<revision>\(.*\)</revision>|\1|p' pom.xml)
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "tag: $GITHUB_REF_NAME (expected: v$version, as in pom.xml)" >&2
            exit 1
          fi
          echo "VERSION=$version" >>"$GITHUB_ENV"
      - name: Build the archive and the SBOM
        run: |
          mvn -B -ntp -pl registry-server -am -Psbom -Dmaven.test.skip=true package
          mkdir -p target/dist
          cp "registry-server/target/registry-$VERSION".{tar.gz,tar.gz.sha256,cdx.json} target/dist
      - name: Build the image, and start a cluster of it
        run: |
          image=registry.invalid/registry-server
          docker build -f docker/Dockerfile -t "$image" -t "$image:$VERSION" \
            --label "org.opencontainers.image.version=$VERSION" --label "org.opencontainers.image.revision=$GITHUB_SHA" .
          docker save "$image:$VERSION" | gzip >"target/dist/registry-image-$VERSION.tar.gz"
          REGISTRY_CLUSTER_SECRET=not-a-real-secret docker compose -f docker/compose.yaml up --no-build --wait
      - name: Package the chart
        run: helm package docker/chart --destination target/dist
      - name: Write the checksums
        run: cd target/dist && sha256sum registry-* >SHA256SUMS
      - name: Draft the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes target/dist/*
