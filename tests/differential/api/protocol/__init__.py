"""API request semantics: lists, watches, patches, server-side apply, deletion, encodings and subresources."""
import functools

from api.protocol import allocation, applies, bodies, deletions, ownership, patches, reads, subresources
from api.protocol.objects import APPLY, DEPLOYMENT, DRY, PROTOBUF, STRATEGIC, config_map, deployment, names, owners

__all__ = ["APPLY", "DRY", "PROTOBUF", "STRATEGIC", "names", "owners", "sections"]


def sections():
    steps = (reads.lists, reads.watches, bodies.bodies, patches.patches, patches.patch_requests, applies.applies, ownership.merges, ownership.custom_merges,
             ownership.status_metadata, bodies.zeros, deletions.deletions, subresources.subresources, subresources.admission, allocation.allocation)
    return [("protocol " + step.__name__.replace("_", " "), functools.partial(_with_objects, step)) for step in steps]


def _with_objects(step, pair):
    for index in range(5):
        pair.store(config_map(f"m{index}", labels={"set": "one", "n": str(index), **({"odd": "yes"} if index % 2 else {})}))
    pair.store(deployment())
    pair.settle(DEPLOYMENT)
    step(pair)
