name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  subjects:
    uses: ./.github/workflows/ci.yml
    with:
      # TagsTest compares this list with that of .ci/run.
      suites: >-
        ["access", "capacity", "clients", "configuration", "console", "containers", "delivery", "faults", "fuzzing", "limits",
        "migration", "protocols", "raft", "replication", "restarts", "routing", "sdk", "simulation", "spring", "storage", "windows"]
