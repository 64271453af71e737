package io.tenure.internal.spring.job;

import io.tenure.Lease;
import java.util.List;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/** Fences a job that the application calls itself, with the lease among the call's arguments. */
record FencedCall(FencedRun run) implements MethodInterceptor {
  @Override
  public @Nullable Object invoke(MethodInvocation call) throws Throwable {
    int position = List.of(call.getMethod().getParameterTypes()).indexOf(Lease.class);
    if (!(call.getArguments()[position] instanceof Lease lease)) {
      throw new IllegalArgumentException(
          call.getMethod() + " is fenced, so its lease must not be null");
    }
    run.run(lease, call::proceed);
    return null;
  }
}
