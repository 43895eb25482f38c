# Shortcuts; the README names the two commands that need nothing but Go.
.PHONY: demo test e2e long ci release

demo:
	go run ./cmd/tramxa demo

test:
	go test ./...

e2e:
	go test -tags e2e -timeout 1h ./...

long:
	TRAMXA_LONG=1 go test -tags e2e -timeout 6h ./...

ci:
	.ci/run

# A complete release in dist/: packages, installer, images, update bundle and checksums.
PLAN = images/plans/release.toml
release:
	$(if $(KEYS)$(CHAIN),,$(error a release needs signing keys: run 'make release KEYS=DIR PASSPHRASES=FILE'. docs/releasing.md says how to create them))
	go run ./cmd/mkimage release --all --plan $(PLAN) $(strip $(if $(VERSION),--version $(VERSION)) \
		$(if $(KEYS),--keys $(KEYS)) $(if $(PASSPHRASES),--passphrases $(PASSPHRASES)) $(if $(CHAIN),--chain $(CHAIN)) $(FLAGS))
