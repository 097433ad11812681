# These hooks run the locked versions in .venv, so run `make format` before `pre-commit install`.
repos:
  - repo: local
    hooks:
      - id: ruff-check
        name: ruff check
        entry: .venv/bin/ruff check --fix --force-exclude
        language: system
        types: [python]
      - id: ruff-format
        name: ruff format
        entry: .venv/bin/ruff format --force-exclude
        language: system
        types: [python]
      - id: djangofmt
        name: djangofmt
        entry: .venv/format/bin/djangofmt --force-exclude
        language: system
        files: ^adapters/.*\.html$
      - id: deno-fmt
        name: deno fmt
        entry: env DENO_NO_UPDATE_CHECK=1 .venv/format/bin/deno fmt
        language: system
        files: ^adapters/web/static/.*\.(css|js)$
      - id: mypy
        name: mypy
        entry: .venv/bin/mypy
        language: system
        types: [python]
        pass_filenames: false # A change can break the types of other files.
