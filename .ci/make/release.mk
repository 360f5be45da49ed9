##@ Releases and deployment
.PHONY: image push release packages publish-test cross wine qemu install-test freeze sdl akash-pod alerts

# A release depends only on these values and the source: the version, the commit and its date. dist/ lists the results.
VERSION           ?= 0.13.0-dev
REVISION          := $(shell git rev-parse HEAD 2>/dev/null)
SOURCE_DATE_EPOCH ?= $(or $(shell git log -1 --format=%ct 2>/dev/null),0)
IMAGE_ARCH        ?= amd64 arm64
IMAGE_USER        ?= 65532
PLATFORMS         ?= linux-amd64 linux-arm64 darwin-amd64 darwin-arm64 windows-amd64 windows-arm64
RELEASE           := $(GO) run ./cmd/release
SAID               = --version $(VERSION) $(if $(REVISION),--revision $(REVISION)) --epoch $(SOURCE_DATE_EPOCH)

dist/bin/%/paradox: FORCE
	CGO_ENABLED=0 GOOS=$(firstword $(subst -, ,$*)) GOARCH=$(lastword $(subst -, ,$*)) $(GO) build -trimpath -buildvcs=false \
	  -ldflags '$(LDFLAGS) -X main.version=$(VERSION)' -o $@ ./cmd/paradox

image: $(IMAGE_ARCH:%=dist/bin/linux-%/paradox) ## dist/image, an OCI image for IMAGE_ARCH without a daemon; the same bytes wherever it is built
	$(RELEASE) image --out dist --user $(IMAGE_USER) $(if $(NETWORK),--network $(NETWORK)) $(SAID) $(foreach a,$(IMAGE_ARCH),$(a)=dist/bin/linux-$(a)/paradox)

# The name and the credentials are checked first, because the build takes minutes.
push: ## build the image for amd64, or for IMAGE_ARCH, and push it as IMAGE=REGISTRY/NAME:TAG
	@$(RELEASE) push --check '$(or $(IMAGE),$(error name the image: make push IMAGE=REGISTRY/NAME:TAG))'
	@$(MAKE) --no-print-directory image $(if $(filter file,$(origin IMAGE_ARCH)),IMAGE_ARCH=amd64)
	@$(RELEASE) push $(if $(PRIVATE),--private) '$(IMAGE)'

release: $(PLATFORMS:%=dist/bin/%/paradox) ## dist/release: an archive for each of PLATFORMS, and SHA256SUMS
	$(RELEASE) archives --out dist/release $(SAID) $(foreach p,$(PLATFORMS),$(p)=dist/bin/$(p)/paradox)

packages: js-packages tools/publish/.venv/made ## dist/packages: the JavaScript and Python packages with VERSION, as a tag publishes them
	.ci/packages $(VERSION)

publish-test: build packages ## publish those to registries on the loopback, install them from there, and pay
	.ci/publish-test $(VERSION)

cross: ## type-check all packages and tests for Windows, macOS and Linux on Arm; make release compiles for them
	$(GO) run ./test/repo/typecheck windows/amd64 darwin/arm64 linux/arm64

wine: ## the README's network with kills and a restart, and the tests of storage, for Windows under Wine
	.ci/emulate wine

qemu: ## that network for Linux on arm64, under qemu-user
	.ci/emulate qemu

install-test: js-packages ## the last commit installs outside the checkout by go, pip and npm, and works there
	.ci/install

freeze: tools postgres-deps ## at a release: record the documented names and the stored data of this commit as VERSION
	@case $(VERSION) in *-dev) echo 'name the release: make freeze VERSION=…' >&2; exit 1 ;; esac
	.ci/postgres .ci/gotest -tags compat -count 1 -timeout 20m -run '^TestFreeze' ./test/compat -args -freeze $(VERSION) -release "$$PWD"
	sed -i '$$ s/.*/$(REVISION)/' test/compat/releases.txt

sdl: build akash/sdl/node_modules/.package-lock.json ## the Akash deployment files, tokens and practice answers under Akash's own chain-sdk, from npm
	node akash/sdl/check.mjs bin/paradox
	PARADOX="$$PWD/bin/paradox" node --test --test-reporter=spec akash/sdl/console.test.mjs

akash-pod: build akash/sdl/node_modules/.package-lock.json $(NGINX) $(RUNC) ## the image under runc and behind nginx, as an Akash provider runs it (Linux; needs iproute2, and root or sudo)
	$(MAKE) --no-print-directory image IMAGE_ARCH=$$($(GO) env GOARCH)
	$(GO) build -o bin/release ./cmd/release
	$$([ "$$(id -u)" = 0 ] || echo sudo) unshare --net env ARCH=$$($(GO) env GOARCH) NGINX=$(NGINX) RUNC=$(RUNC) \
	  "$$(command -v node)" --test --test-reporter=spec akash/sdl/pod.test.mjs

alerts: $(PROMTOOL) ## ops/alerts.yml, its tests and the dashboard's queries under Prometheus' own promtool
	$(PROMTOOL) check rules --lint-fatal ops/alerts.yml
	$(PROMTOOL) test rules ops/alerts_test.yml
	mkdir -p bin && sed -E 's/\b(le|quantile)="([0-9]+)"/\1="\2.0"/g; s|\[alerts.yml|[../ops/alerts.yml|' ops/alerts_test.yml > bin/alerts_test_3.yml
	$(PROMTOOL) test rules bin/alerts_test_3.yml
	node .ci/dashboard.mjs > bin/dashboard.yml
	$(PROMTOOL) check rules bin/dashboard.yml
