#!/bin/sh
# Builds the system under test from the current commit. CI runs this before Faultline, from the project's root.
# Install anything here that the system needs at run time.
set -eu

