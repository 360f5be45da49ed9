# Blank lines between the steps of a function. .ci/wsl applies this to new files.
#
# A step sets up its variables, and then calls, checks or loops. So an assignment, a loop or a switch that follows a
# block or a call begins the next step. Checks in a row and a final return need no blank line.
version: "2"

run:
  timeout: 60m # in .ci/run, it gets only the time that tests leave
  modules-download-mode: readonly
  build-tags: [compat, hostile, hsm, image, large, soak, upgrade, validator, workbooks]

linters:
  default: none
  enable: [wsl_v5]
  settings:
    wsl_v5:
      default: none
      enable: [assign, for, range, select, switch, type-switch]
  exclusions:
    rules:
      # Which variables stand together above a loop or a switch is the author's choice.
      - linters: [wsl_v5]
        text: variable not shared|no shared variables|too many statements

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
