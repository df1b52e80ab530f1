# An image that runs `slipway serve`. Its arguments are the flags of that command. `slipway install --kinds` runs
# `slipway controller` from the same image. Build it from the installed package, node_modules/slipway, or from a clone.
# Build arguments name a company's mirrors, and optional secrets hold their logins; see docs/guide/set-up.md.
FROM node:24-slim AS build
ARG NPM_CONFIG_REGISTRY
WORKDIR /src
COPY . .
# Only a clone has to be compiled.
RUN --mount=type=secret,id=npmrc,target=/root/.npmrc \
  mkdir /packages && npm pack --silent --pack-destination /packages $(test -d packages/cli/src || echo --ignore-scripts)

FROM node:24-slim AS install
ARG NPM_CONFIG_REGISTRY
COPY --from=build /packages /packages
WORKDIR /slipway
RUN tar -xzf /packages/*.tgz && cp package/packages/cli/dist/image/* .
# npm must not note the registry's address in node_modules, which goes into the image.
RUN --mount=type=secret,id=npmrc,target=/root/.npmrc \
  npm ci --ignore-scripts --no-audit --omit-lockfile-registry-resolved && mv package node_modules/slipway

# The controller renders the charts of kinds with this helm. The checksum covers Helm's source, whose go.sum covers its libraries.
FROM --platform=$BUILDPLATFORM golang:1.26 AS helm
ARG TARGETARCH
ARG GOPROXY
ARG GOSUMDB
ARG GONOSUMDB
ENV VERSION=v4.3.3 CHECKSUM=h1:vg9PIJylWMmDbodbGctjtV+BOwRk+wzXLcJvRvCecGA=
RUN --mount=type=secret,id=netrc,target=/root/.netrc \
  go mod download -json helm.sh/helm/v4@$VERSION | grep -F "$CHECKSUM"
RUN --mount=type=secret,id=netrc,target=/root/.netrc \
  cd "$(go env GOMODCACHE)/helm.sh/helm/v4@$VERSION" && CGO_ENABLED=0 GOARCH=$TARGETARCH \
  go build -trimpath -ldflags "-s -w -X helm.sh/helm/v4/internal/version.version=$VERSION" -o /helm ./cmd/helm

FROM node:24-slim AS runtime
ENV NODE_ENV=production
# Makes glibc return large buffers to the system after a burst of traffic; see SECURITY.md.
ENV MALLOC_MMAP_THRESHOLD_=32768
COPY --from=helm /helm /usr/local/bin/helm
# This fails if the builder has not passed the right TARGETARCH.
RUN ["helm", "version"]
COPY --from=install /slipway /slipway

# `--target cozystack-api` fits the unchanged Deployment of cozystack-api, which needs root: it listens on port 443 and
# mounts its key with mode 0400. Cozystack's console and manifests need the flag.
FROM runtime AS cozystack-api
ENTRYPOINT ["node", "/slipway/node_modules/slipway/packages/cli/dist/bin.js", "serve", "--cozystack-compatibility=true"]

FROM runtime
USER 1000:1000
ENTRYPOINT ["node", "/slipway/node_modules/slipway/packages/cli/dist/bin.js", "serve"]
