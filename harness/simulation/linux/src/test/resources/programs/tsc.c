// The processor's counter, as compilers read it.
#include "show.h"

int main(void) {
    unsigned long long before = __builtin_ia32_rdtsc();
    setpgid(0, 0); // Must not affect the emulation.
    sleep(1);
    unsigned long long after = __builtin_ia32_rdtsc();
    printf("%llu, %llu\n", before, after);
    printf("a sleep of a second: %llu\n", (after - before) / 1000000000);
    return 0;
}
