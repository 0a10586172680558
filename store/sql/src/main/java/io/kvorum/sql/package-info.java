/** The {@link io.kvorum.store.Store} on a SQL database, using kine's table as K3s does. */
@NullMarked
package io.kvorum.sql;

import org.jspecify.annotations.NullMarked;
