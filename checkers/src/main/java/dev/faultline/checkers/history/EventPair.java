package dev.faultline.checkers.history;

/** The invocation and completion of an operation, before their process and times are assigned. */
record EventPair(Event invocation, Event completion) {}
