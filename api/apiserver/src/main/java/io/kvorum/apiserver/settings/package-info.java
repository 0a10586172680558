/** Files of settings for the API server that look like objects of the API, such as an audit policy. */
@NullMarked
package io.kvorum.apiserver.settings;

import org.jspecify.annotations.NullMarked;
