package io.tenure.internal.wrapper;

import io.tenure.LeadershipListener;

/** A listener that only observes a latch. It has no work, so a failing task need not spare it. */
public interface PassiveListener extends LeadershipListener {}
