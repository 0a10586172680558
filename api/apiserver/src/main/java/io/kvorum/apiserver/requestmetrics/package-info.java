/** The metrics that the request pipeline records for each request. */
@NullMarked
package io.kvorum.apiserver.requestmetrics;

import org.jspecify.annotations.NullMarked;
