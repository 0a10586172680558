/** The StorageClass replicated: places copies, moves pods, and resizes and deletes volumes. */
@NullMarked
package io.kvorum.replicatedstorage;

import org.jspecify.annotations.NullMarked;
