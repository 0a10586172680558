/* A library for LD_PRELOAD that adds the seconds in /run/clock-offset (a 64-bit integer) to a JVM's wall clock. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static volatile int64_t *offset;

__attribute__((constructor)) static void map_offset(void) {
  if (strcmp(program_invocation_short_name, "java") != 0) return;
  unsetenv("LD_PRELOAD"); /* The JVM's children may use another C library. */
  int fd = open("/run/clock-offset", O_RDWR | O_CREAT, 0600);
  if (fd < 0 || ftruncate(fd, sizeof *offset) != 0) abort();
  offset = mmap(NULL, sizeof *offset, PROT_READ, MAP_SHARED, fd, 0);
  if (offset == MAP_FAILED) abort();
  close(fd);
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  static int (*next)(clockid_t, struct timespec *);
  if (!next) next = dlsym(RTLD_NEXT, "clock_gettime");
  int result = next(clock, time);
  if (result == 0 && offset && clock == CLOCK_REALTIME) time->tv_sec += *offset;
  return result;
}

/* The kernel compares a deadline with the real clock, so a thread that parks until a shifted time would spin. */
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
  static int (*next)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);
  if (!next) next = dlvsym(RTLD_NEXT, "pthread_cond_timedwait", "GLIBC_2.3.2"); /* x86-64 also has an older version. */
  if (!next) next = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
  struct timespec real = *deadline;
  /* A deadline on the monotonic clock counts from the boot, and is much smaller. */
  if (offset && real.tv_sec > 1000000000) real.tv_sec -= *offset;
  return next(condition, mutex, &real);
}
