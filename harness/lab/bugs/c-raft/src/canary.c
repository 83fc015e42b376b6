#include "canary.h"
#include <errno.h>
#include <stdio.h>
#include <string.h>

bool bug(const char *name, bool differs) {
  static bool reached, triggered;
  if (strcmp(name, program_invocation_short_name) != 0) return false;
  if (!reached) fprintf(stderr, "canary: %s reached\n", name);
  if (differs && !triggered) fprintf(stderr, "canary: %s triggered\n", name);
  reached = true;
  triggered |= differs;
  return true;
}
