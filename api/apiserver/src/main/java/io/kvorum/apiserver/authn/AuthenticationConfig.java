package io.kvorum.apiserver.authn;

import java.util.List;
import javax.net.ssl.X509TrustManager;

/**
 * Whom the API server believes.
 *
 * @param clientTrust trusts the authorities of client certificates and no others
 * @param anonymous who gets in without credentials
 * @param hasBootstrapTokens whether Secrets of type {@code bootstrap.kubernetes.io/token} hold tokens for nodes that join
 * @param others tokens that somebody outside the cluster answers for, in the order in which they are asked; closed with the API server
 */
public record AuthenticationConfig(
        X509TrustManager clientTrust,
        ServiceAccounts serviceAccounts,
        AnonymousAccess anonymous,
        boolean hasBootstrapTokens,
        List<TokenAuthenticator> others) {
    public AuthenticationConfig {
        others = List.copyOf(others);
    }

    /**
     * What tokens of service accounts are good for.
     *
     * @param apiAudiences one of which a token must name; the first is also the default of new tokens
     * @param extendsTokens whether pods' tokens are good for a year, since programs may not reload them
     */
    public record ServiceAccounts(List<String> apiAudiences, boolean extendsTokens) {
        public ServiceAccounts {
            apiAudiences = List.copyOf(apiAudiences);
        }
    }

    List<String> apiAudiences() {
        return serviceAccounts.apiAudiences();
    }
}
