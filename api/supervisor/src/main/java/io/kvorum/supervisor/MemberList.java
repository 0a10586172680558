package io.kvorum.supervisor;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.math.BigInteger;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to {@code /db/info} and {@code /db/join}, in etcd's JSON form.
 *
 * @param clusterId hexadecimal
 */
public record MemberList(@JsonProperty("clusterID") String clusterId, List<Member> members) {
    public static final String PATH = "/db/info";

    /** Tells whether a server with the parameters {@code node} and {@code witness} would be admitted. */
    public static final String SEAT_PATH = "/db/seat";

    /** The HTTP status for a server that must wait as a spare. */
    public static final int SPARE_STATUS = 412;

    /**
     * The response to {@link #SEAT_PATH} for a server that would be admitted.
     *
     * @param known true if the cluster has a Node of that name
     */
    public record Offer(boolean vacant, boolean known) {}

    /** @param name empty while the member is joining */
    public record Member(
            @JsonProperty("ID") @Nullable BigInteger id,
            String name,
            @JsonProperty("peerURLs") List<String> peerUrls,
            @JsonProperty("clientURLs") List<String> clientUrls,
            @JsonInclude(Include.NON_DEFAULT) boolean isLearner) {
        /** Returns the first peer URL, which has no host if there is none. */
        public URI peerUrl() {
            return URI.create(peerUrls.isEmpty() ? "" : peerUrls.getFirst());
        }
    }

    /**
     * The body of {@code /db/join}.
     *
     * @param id hexadecimal
     * @param clientUrls empty for a witness
     */
    public record JoinRequest(
            String node,
            @JsonProperty("ID") String id,
            String name,
            @JsonProperty("peerURLs") List<String> peerUrls,
            @JsonProperty("clientURLs") List<String> clientUrls) {}
}
