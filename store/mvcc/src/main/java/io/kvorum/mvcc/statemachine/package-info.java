/** The deterministic state machine, its in-memory index and its readers. */
@NullMarked
package io.kvorum.mvcc.statemachine;

import org.jspecify.annotations.NullMarked;
