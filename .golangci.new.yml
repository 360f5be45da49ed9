# Rules for the Go lines that were added or changed after the release below. .golangci.yml has those for all code.
version: "2"

run:
  timeout: 60m # in .ci/run, it gets only the time that tests leave
  modules-download-mode: readonly
  build-tags: [compat, hostile, hsm, image, large, soak, upgrade, validator, workbooks]

linters:
  default: none
  enable:
    - godoclint
    - lll
  settings:
    godoclint:
      default: none
      enable: [start-with-name]
      options:
        start-with-name:
          include-unexported: true
    lll:
      line-length: 120

issues:
  new-from-rev: "5306189"
  max-issues-per-linter: 0
  max-same-issues: 0
