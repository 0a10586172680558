/** The records that the servers share in the datastore. They are outside the Kubernetes API, so only servers write them. */
@NullMarked
package io.kvorum.backups.state;

import org.jspecify.annotations.NullMarked;
