// Tests a cluster with the default settings of the official Node.js client and reports the checks that fail.
import assert from 'node:assert/strict';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import {
  CoreV1Api,
  Exec,
  KubeConfig,
  Log,
  PatchStrategy,
  PortForward,
  makeInformer,
  setHeaderOptions,
} from '@kubernetes/client-node';

const namespace = 'default';
const name = 'node-client';
const deadlineSeconds = 60;

const config = new KubeConfig();
config.loadFromDefault();
const core = config.makeApiClient(CoreV1Api);

/** Resolves once an informer reports an event that satisfies the condition. */
function awaitEvent(informer, event, condition = () => true) {
  return new Promise((resolve, reject) => {
    informer.on('error', reject);
    informer.on(event, (object) => {
      if (object.metadata.name === name && condition(object)) resolve(object);
    });
  });
}

/** Reads a stream, which may stay open, until it contains the text. */
async function readUntil(stream, words) {
  let read = '';
  for await (const chunk of stream) {
    read += chunk;
    if (read.includes(words)) return;
  }
  assert.fail(`the stream ended without "${words}": ${read}`);
}

async function watchesWhileObjectsChange() {
  const informer = makeInformer(config, `/api/v1/namespaces/${namespace}/configmaps`, () =>
    core.listNamespacedConfigMap({ namespace }),
  );
  const [added, updated, deleted] = ['add', 'update', 'delete'].map((event) => awaitEvent(informer, event));
  await informer.start();
  await core.createNamespacedConfigMap({ namespace, body: { metadata: { name }, data: { open: '9' } } });
  assert.equal((await added).data.open, '9');
  const body = [{ op: 'replace', path: '/data/open', value: '10' }];
  await core.patchNamespacedConfigMap({ namespace, name, body });
  assert.equal((await updated).data.open, '10');
  await core.deleteNamespacedConfigMap({ namespace, name });
  await deleted;
  await informer.stop();
}

async function patchesInEachFormat() {
  const as = (format) => setHeaderOptions('Content-Type', format);
  const applied = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { applied: 'yes' } };
  await core.patchNamespacedConfigMap(
    { namespace, name, body: applied, fieldManager: 'test' },
    as(PatchStrategy.ServerSideApply),
  );
  await core.patchNamespacedConfigMap(
    { namespace, name, body: { data: { merged: 'yes' } } },
    as(PatchStrategy.MergePatch),
  );
  const patched = await core.patchNamespacedConfigMap(
    { namespace, name, body: { data: { applied: null } } },
    as(PatchStrategy.StrategicMergePatch),
  );
  assert.deepEqual(patched.data, { merged: 'yes' });
  await core.deleteNamespacedConfigMap({ namespace, name });
}

const pods = makeInformer(config, `/api/v1/namespaces/${namespace}/pods`, () => core.listNamespacedPod({ namespace }));

async function startsAPod() {
  const isReady = (pod) => pod.status.conditions?.some((each) => each.type === 'Ready' && each.status === 'True');
  const ready = awaitEvent(pods, 'update', isReady);
  await pods.start();
  const container = { name: 'web', image: 'nginx', imagePullPolicy: 'IfNotPresent' };
  const body = { metadata: { name }, spec: { terminationGracePeriodSeconds: 1, containers: [container] } };
  await core.createNamespacedPod({ namespace, body });
  await ready;
}

async function runsACommandThatReadsItsInputToTheEnd() {
  const output = new PassThrough();
  const input = Readable.from([Buffer.alloc(100_000, 'x')]);
  const status = await new Promise((resolve, reject) => {
    new Exec(config)
      .exec(namespace, name, 'web', ['sh', '-c', 'wc -c; exit 3'], output, process.stderr, input, false, resolve)
      .catch(reject);
  });
  assert.equal((await text(output)).trim(), '100000');
  assert.equal(status.details.causes[0].message, '3');
}

async function forwardsAPort() {
  const output = new PassThrough();
  const input = new PassThrough();
  const connection = await new PortForward(config).portForward(namespace, name, [80], output, process.stderr, input);
  input.write('GET / HTTP/1.0\r\n\r\n');
  await readUntil(output, 'Welcome to nginx');
  connection.close();
}

async function followsALog() {
  const output = new PassThrough();
  await new Log(config).log(namespace, name, 'web', output, { follow: true });
  await readUntil(output, 'GET / HTTP/1.0');
}

async function deletesThePod() {
  const deleted = awaitEvent(pods, 'delete');
  await core.deleteNamespacedPod({ namespace, name });
  await deleted;
}

/** Fails if a check times out. Otherwise a promise that never settles would let the program exit silently. */
async function inTime(check) {
  let timer;
  const late = new Promise((_, reject) => {
    timer = setTimeout(() => reject(new Error(`timed out after ${deadlineSeconds} s`)), deadlineSeconds * 1000);
  });
  await Promise.race([check(), late]).finally(() => clearTimeout(timer));
}

let failed = 0;
for (const check of [
  watchesWhileObjectsChange,
  patchesInEachFormat,
  startsAPod,
  runsACommandThatReadsItsInputToTheEnd,
  forwardsAPort,
  followsALog,
  deletesThePod,
]) {
  try {
    await inTime(check);
  } catch (error) {
    failed += 1;
    console.error(`failed: ${check.name}`, error);
  }
}
process.exit(failed === 0 ? 0 : 1);
