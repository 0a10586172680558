/** End-to-end tests with real clients and containers on lab hosts. */
@NullMarked
package io.kvorum.e2e;

import org.jspecify.annotations.NullMarked;
