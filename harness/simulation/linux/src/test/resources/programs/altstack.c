// A handler on a small signal stack calls a function that the dynamic linker has yet to resolve.
#include "show.h"
#include <sys/auxv.h>

enum { GUARD = 1 << 14 };
static char memory[4 * GUARD], zeros[GUARD];
static void handle(int signal) { getppid(); }

int main(void) {
    size_t frame = getauxval(AT_MINSIGSTKSZ) ?: 4096;
    SHOW(sigaltstack(&(stack_t) {memory + GUARD, 0, frame + 6000}, 0));
    sigaction(SIGUSR1, &(struct sigaction) {.sa_handler = handle, .sa_flags = SA_ONSTACK}, 0);
    raise(SIGUSR1);
    printf("overflowed: %d\n", memcmp(memory, zeros, GUARD) != 0);
    return 0;
}
