package io.kvorum.apiserver.authn;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apiserver.cluster.Fields;
import java.util.TreeMap;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Handles TokenReviews and SelfSubjectReviews. Thread-safe. */
public final class IdentityReviews {
    private final Authenticator authenticator;

    public IdentityReviews(Authenticator authenticator) {
        this.authenticator = authenticator;
    }

    /** @param review the request body; modified and returned as the response */
    public ObjectNode token(ObjectNode review) {
        String token = review.path("spec").path("token").asString("");
        if (token.isEmpty()) {
            throw ApiException.badRequest("token is required for TokenReview in authentication");
        }
        TokenResult answer =
                authenticator.check(token, Fields.strings(review.path("spec").path("audiences")));
        ObjectNode status = review.putObject("status");
        switch (answer) {
            case TokenResult.Known known -> {
                status.put("authenticated", true);
                putUser(status.putObject("user"), known.caller());
                ArrayNode audiences = status.putArray("audiences");
                known.audiences().forEach(audiences::add);
            }
            case TokenResult.Rejected rejected ->
                status.put("error", "[invalid bearer token, " + rejected.reason() + "]")
                        .putObject("user");
        }
        return review;
    }

    /** @param review the request body; modified and returned as the response */
    public ObjectNode self(Caller caller, ObjectNode review) {
        putUser(review.putObject("status").putObject("userInfo"), caller);
        return review;
    }

    private static void putUser(ObjectNode user, Caller caller) {
        user.put("username", caller.user());
        if (!caller.uid().isEmpty()) {
            user.put("uid", caller.uid());
        }
        ArrayNode groups = user.putArray("groups");
        caller.groups().forEach(groups::add);
        if (!caller.extra().isEmpty()) {
            ObjectNode extra = user.putObject("extra");
            new TreeMap<>(caller.extra()).forEach((key, values) -> {
                ArrayNode list = extra.putArray(key);
                values.forEach(list::add);
            });
        }
    }
}
