/** Reports the availability of APIServices. */
@NullMarked
package io.kvorum.controllers.apiservice;

import org.jspecify.annotations.NullMarked;
