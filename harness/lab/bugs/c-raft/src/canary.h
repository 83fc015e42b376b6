/* Selects one planted bug by the base name of argv[0]. */
#pragma once
#include <stdbool.h>

/* Returns whether the named bug is selected. If so, logs that it was reached, and also that it was triggered if the
 * state or an answer `differs` from the correct program's. Each line is logged once per process. */
bool bug(const char *name, bool differs);
