# What other targets install when they need it.
.PHONY: tools

CHROMIUM ?= /usr/bin/chromium
# The tests of each change use Chromium's headless shell, which opens a page in half the processor time. make js uses
# the whole browser, and so do systems that have only that, such as Ubuntu.
HEADLESS_SHELL := /usr/bin/chromium-headless-shell
QUICK_CHROMIUM ?= $(firstword $(wildcard $(HEADLESS_SHELL) $(CHROMIUM)) $(HEADLESS_SHELL))
# Ubuntu has no firefox-esr, and its runners come with firefox.
FIREFOX ?= $(firstword $(wildcard /usr/bin/firefox-esr /usr/bin/firefox) /usr/bin/firefox-esr)
CADDY   ?= /usr/bin/caddy
SOFFICE ?= /usr/bin/soffice
NGINX   ?= /usr/sbin/nginx
RUNC    := $(firstword $(wildcard /usr/bin/runc) /usr/sbin/runc)
PGBOUNCER ?= /usr/sbin/pgbouncer
INITDB  := $(firstword $(wildcard /usr/lib/postgresql/*/bin/initdb) initdb)
PROMTOOL ?= /usr/bin/promtool

tools: tools/js/node_modules/.package-lock.json tools/python/.venv/made

%/node_modules/.package-lock.json: %/package-lock.json
	npm ci --prefix $* --no-fund --no-audit

tools/python/.venv/made: clients/python/requirements.txt
%/.venv/made: %/requirements.txt .python-version
	python3 -m venv --clear $(@D)
	$(@D)/bin/pip install --quiet --disable-pip-version-check --requirement $<
	touch $@

$(CHROMIUM):
	.ci/apt chromium fonts-dejavu-core

$(HEADLESS_SHELL):
	.ci/apt chromium-headless-shell fonts-dejavu-core

$(FIREFOX):
	.ci/apt firefox-esr fonts-dejavu-core

$(SOFFICE):
	.ci/apt 'libreoffice-calc-nogui | libreoffice-calc'

$(NGINX):
	.ci/apt nginx openssl procps

$(RUNC):
	.ci/apt runc

$(PGBOUNCER):
	.ci/apt pgbouncer

$(INITDB):
	.ci/apt postgresql

$(CADDY):
	.ci/apt caddy

$(PROMTOOL): # Debian 12 has it only in the package of the server
	.ci/apt 'promtool | prometheus'
