package io.kvorum.snapshot.s3;

import io.kvorum.snapshot.catalogue.SnapshotName;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.MultipartUpload;

/**
 * Aborts the incomplete multipart uploads that killed processes left. Object listings do not show these uploads, but they incur storage
 * charges. Used by one thread, while no other upload with the same node and prefix is in progress.
 */
final class IncompleteUploads {
    private static final Logger LOG = LoggerFactory.getLogger(IncompleteUploads.class);
    /**
     * Matches the timestamp and the optional compression suffix, the only parts in which snapshot names with the same node and prefix
     * differ.
     */
    private static final String TIME = "\\d+(" + Pattern.quote(SnapshotName.COMPRESSED) + ")?";

    private static final Pattern NAME = Pattern.compile("(.*-)" + TIME);

    private final S3Client client;
    private final String bucket;
    private final Deadline deadline;

    IncompleteUploads(S3Client client, String bucket, Deadline deadline) {
        this.client = client;
        this.bucket = bucket;
        this.deadline = deadline;
    }

    /** Aborts the uploads of snapshots whose names differ from this one only in the time. A failure does not prevent the upload. */
    void abortBefore(String folder, SnapshotName name) {
        Matcher parts = NAME.matcher(name.text());
        if (!parts.matches()) {
            return;
        }
        String beginning = folder + parts.group(1);
        Pattern own = Pattern.compile(Pattern.quote(beginning) + TIME);
        try {
            for (MultipartUpload each : uploads(beginning)) {
                if (own.matcher(each.key()).matches()) {
                    abort(each);
                }
            }
        } catch (SdkException e) {
            LOG.atWarn()
                    .addKeyValue("bucket", bucket)
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to clean up incomplete multipart uploads in the bucket");
        }
    }

    /** Lists the first 1,000 uploads. The next run finds the rest. */
    private List<MultipartUpload> uploads(String beginning) {
        return client.listMultipartUploads(
                        request -> request.bucket(bucket).prefix(beginning).overrideConfiguration(deadline::limit))
                .uploads();
    }

    private void abort(MultipartUpload upload) {
        client.abortMultipartUpload(request -> request.bucket(bucket)
                .key(upload.key())
                .uploadId(upload.uploadId())
                .overrideConfiguration(deadline::limit));
        LOG.atInfo()
                .addKeyValue("bucket", bucket)
                .addKeyValue("key", upload.key())
                .log("deleted an incomplete multipart upload");
    }
}
