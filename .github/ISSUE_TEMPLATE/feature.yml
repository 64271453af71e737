name: Feature request
description: Tenure cannot do something that you need.
labels: [enhancement]
body:
  - type: textarea
    id: problem
    attributes:
      label: What do you want to achieve, and how do you do it today?
    validations:
      required: true
  - type: textarea
    id: code
    attributes:
      label: Which code would you like to write?
      render: java
