/** What the server does for each kind of object, and which kinds it serves at this moment. */
@NullMarked
package io.kvorum.kinds;

import org.jspecify.annotations.NullMarked;
