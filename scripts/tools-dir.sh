#!/usr/bin/env bash
# Prints the folder of the tools that `make` installs. All checkouts and build folders share it.
echo "${XDG_CACHE_HOME:-$HOME/.cache}/folkmoot/tools"
