/** The aggregation layer: proxies requests to extension API servers and adds their APIs to discovery. */
@NullMarked
package io.kvorum.apiserver.aggregation;

import org.jspecify.annotations.NullMarked;
