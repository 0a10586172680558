/** Arguments and configuration files of the API server, such as the audit policy. */
@NullMarked
package io.kvorum.apiserver.settings;

import org.jspecify.annotations.NullMarked;
