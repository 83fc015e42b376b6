# The default options of './faultline run'.
name: default-options
