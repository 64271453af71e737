name: Bug report
description: Tenure does not behave as its documentation says.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: >
        If you saw two holders of one exclusive lock, an accepted stale token or a secret in a log,
        please report it privately, as SECURITY.md describes.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: A small program or a list of steps that shows the problem helps most.
    validations:
      required: true
  - type: input
    id: versions
    attributes:
      label: Versions of Tenure, Java and your framework
    validations:
      required: true
  - type: input
    id: store
    attributes:
      label: Store and version
      description: Also name any pool, proxy or managed service between the application and the store.
      placeholder: PostgreSQL 17 behind PgBouncer
    validations:
      required: true
  - type: textarea
    id: log
    attributes:
      label: Log and health
      description: >
        Paste the lines of the loggers below io.tenure and the result of client.health(), from every
        replica that was involved. Remove passwords and tokens first.
      render: text
