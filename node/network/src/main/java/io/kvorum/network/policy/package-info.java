/** NetworkPolicies as nftables maps and sets. */
@NullMarked
package io.kvorum.network.policy;

import org.jspecify.annotations.NullMarked;
