/** Reads and writes kine's table and Kvorum's metadata tables. */
@NullMarked
package io.kvorum.sql.table;

import org.jspecify.annotations.NullMarked;
