/** The client for Kvorum's own servers, and the JSON form of its messages. */
@NullMarked
package io.kvorum.http.client;

import org.jspecify.annotations.NullMarked;
