Checks:
  - bugprone-*
  - -bugprone-easily-swappable-parameters
  - clang-analyzer-*
  # It asks for the functions of Annex K, which glibc lacks.
  - -clang-analyzer-security.insecureAPI.DeprecatedOrUnsafeBufferHandling
WarningsAsErrors: '*'
# A header may be exempt. A new one is checked by itself.
HeaderFilterRegex: ''
