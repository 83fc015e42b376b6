// The time-stamp counter, as compilers read it, and in generated code that no patch can reach.
#include "show.h"

static void measure(const char *how, unsigned long long (*counter)(void)) {
    unsigned long long before = counter();
    sleep(1);
    unsigned long long after = counter();
    printf("%llu, %llu\n", before, after);
    printf("%s: a second has %llu million ticks\n", how, (after - before) / 1000000);
}

static unsigned long long compiled(void) { return __builtin_ia32_rdtsc(); }

int main(void) {
    setpgid(0, 0); // Must not affect the emulation.
    measure("compiled", compiled);
    unsigned char *code = mmap(0, 4096, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    // rdtsc or rdtscp; shl rdx, 32; or rax, rdx; ret
    static unsigned char rdtscp[] = {0x0f, 0x01, 0xf9, 0x48, 0xc1, 0xe2, 0x20, 0x48, 0x09, 0xd0, 0xc3};
    memcpy(code, rdtscp, sizeof rdtscp);
    measure("generated rdtscp", (void *) code);
    memcpy(code, "\x0f\x31\x90", 3);
    measure("generated rdtsc", (void *) code);
    unsigned long long (*counter)(void) = (void *) code, start = counter();
    while (counter() - start < 20000000); // Time must pass in this loop too.
    return 0;
}
