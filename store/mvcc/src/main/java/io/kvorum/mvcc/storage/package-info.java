/** The tables, keys and records of the database file. */
@NullMarked
package io.kvorum.mvcc.storage;

import org.jspecify.annotations.NullMarked;
