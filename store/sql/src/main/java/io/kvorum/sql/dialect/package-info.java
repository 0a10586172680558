/** The code that is specific to SQLite, PostgreSQL and MySQL. */
@NullMarked
package io.kvorum.sql.dialect;

import org.jspecify.annotations.NullMarked;
