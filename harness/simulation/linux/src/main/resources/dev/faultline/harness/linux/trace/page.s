# The source of SharedPage.FUNCTIONS, which programs call instead of making system calls.
# SharedPageIT checks that they match.
.set DATA, 0x101000
.set QUEUED, DATA + 96          # bytes in the write queue
.set FILES, DATA + 3072         # descriptor table: fd, readable bytes, read state, accepts writes
.set QUEUE, DATA + 32768        # write queue: fd, length, data
.set INPUT, DATA + 65536        # readable data, 4096 bytes per descriptor
clock_gettime:                  # int clock_gettime(int clock, struct timespec *to)
  movl %edi, %edi
  cmpl $7, %edi
  ja 1f
  movl $0xf3, %eax              # exclude clocks 2 and 3, which count CPU time
  btl %edi, %eax
  jnc 1f
  movl $DATA, %r8d
  incl 72(%r8)                  # make every 1024th read a real call, so that a spinning thread yields
  testl $1023, 72(%r8)
  jz 1f
  addq $20, (%r8)               # each read takes 20 ns, so that a loop that polls the clock ends
  movq (%r8), %rax
  addq 8(%r8, %rdi, 8), %rax
  movl $1000000000, %ecx
  xorl %edx, %edx
  divq %rcx
  movq %rax, (%rsi)
  movq %rdx, 8(%rsi)
  xorl %eax, %eax
  ret
1:
  movl $228, %eax
  syscall
  ret
.balign 16
gettimeofday:                   # int gettimeofday(struct timeval *to, void *)
  call yield_if_late
  addq $20, (%r8)
  movq (%r8), %rax
  addq 8(%r8), %rax
  movl $1000, %ecx
  xorl %edx, %edx
  divq %rcx
  movl $1000000, %ecx
  xorl %edx, %edx
  divq %rcx
  testq %rdi, %rdi
  jz 2f
  movq %rax, (%rdi)
  movq %rdx, 8(%rdi)
2:
  xorl %eax, %eax
  ret
.balign 16
time:                           # time_t time(time_t *to)
  call yield_if_late
  addq $20, (%r8)
  movq (%r8), %rax
  addq 8(%r8), %rax
  movl $1000000000, %ecx
  xorl %edx, %edx
  divq %rcx
  testq %rdi, %rdi
  jz 3f
  movq %rax, (%rdi)
3:
  ret
.balign 16
go_epoll:                       # Go: epoll_pwait with a zero timeout returns 0 for an idle epoll descriptor
  movl $281, %eax
  testl %r10d, %r10d
  jnz 4f
  movl $DATA, %r11d
  cmpl 88(%r11), %edi
  jne 4f
  addq $200, (%r11)
  xorl %eax, %eax
  ret
4:
  syscall
  ret
.balign 16
go_futex:                       # Go: queues a FUTEX_WAKE_PRIVATE, which takes effect at the thread's next stop
  movl $202, %eax
  cmpl $129, %esi
  jne 5f
  movl $DATA, %r11d
  movl 80(%r11), %ecx
  cmpl $128, %ecx
  jae 5f
  incl 80(%r11)
  shll $4, %ecx
  leaq 1024(%r11, %rcx), %r11
  movq %rdi, (%r11)
  movl %edx, 8(%r11)
  movl $1, %eax
  ret
5:
  syscall
  ret
.balign 16
go_call:                        # Go: replaces "syscall; cmp rax, -4095" for any system call
  cmpl $1, %eax
  jbe 8f
  cmpl $281, %eax
  jne 6f
  testl %r10d, %r10d
  jnz 6f
  movl $DATA, %r11d
  cmpl 88(%r11), %edi
  jne 6f
  xorl %eax, %eax
  jmp 14f
6:
  syscall
7:
  cmpq $-4095, %rax
  ret
8:                              # read or write: look the descriptor up in the table
  xorl %ecx, %ecx
9:
  leal FILES(%rcx), %r11d
  cmpl (%r11), %edi
  je 10f
  addl $16, %ecx
  cmpl $256, %ecx
  jne 9b
  jmp 6b
10:
  testl %eax, %eax
  jnz 15f
  cmpl $3, 8(%r11)              # state IS_UNKNOWN: make the real call
  je 6b
  cmpl $0, 8(%r11)
  jne 13f
  movl 4(%r11), %eax
  cmpq %rax, %rdx
  jb 12f
  movl $2, 8(%r11)              # state WAS_READ
  pushq %rdi
  pushq %rsi
  movq %rsi, %rdi
  movl %ecx, %esi
  shll $8, %esi
  addl $INPUT, %esi
  movl %eax, %ecx
  rep movsb
  popq %rsi
  popq %rdi
  jmp 14f
12:
  xorl %eax, %eax
  jmp 6b
13:
  movq $-11, %rax
14:
  addq $200, DATA
  jmp 7b
15:
  cmpl $0, 12(%r11)             # can the descriptor accept a full write queue?
  je 6b
  leaq -1(%rdx), %rcx
  cmpq $8191, %rcx
  ja 6b
  movl QUEUED, %ecx
  cmpl $24560, %ecx
  ja 6b
  leal QUEUE(%rcx), %r11d
  movl %edi, (%r11)
  movl %edx, 4(%r11)
  pushq %rdi
  pushq %rsi
  leaq 8(%r11), %rdi
  movl %edx, %ecx
  rep movsb
  popq %rsi
  popq %rdi
  leal 15(%rdx), %ecx
  andl $-8, %ecx
  addl %ecx, QUEUED
  movl %edx, %eax
  jmp 14b
yield_if_late:                  # sets r8 to DATA, and calls sched_yield if the slice has lasted 20 ms
  movl $DATA, %r8d
  cmpq $20000000, (%r8)
  jb 1f
  movl $24, %eax
  syscall
1:
  ret
