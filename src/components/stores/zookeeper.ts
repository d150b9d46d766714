/** The `zookeeper` section. */

import { zookeeper as model, type ZookeeperSettings } from '../../ha/stores/zookeeper.ts';
import { CLIENT_UNUSED, type StoreDefinition } from './store.ts';

export const zookeeper: StoreDefinition<ZookeeperSettings> = {
  ...model,
  title: 'ZooKeeper',
  version: '3.9',
  descriptions: {
    tickTime: "ZooKeeper's basic time unit",
    initLimit:
      'the ticks that a follower may take to join the leader; it has no effect on the simulation',
    syncLimit: 'the ticks of silence after which a follower gives up on the leader',
    minSessionTimeout: 'the shortest session timeout that is granted; default 2 ticks',
    maxSessionTimeout: 'the longest session timeout that is granted; default 20 ticks',
  },
  unused: [
    ...CLIENT_UNUSED,
    ...['use_ssl', 'key_password', 'set_acls', 'auth_data'],
    ...['dataDir', 'dataLogDir', 'clientPort', 'clientPortAddress', 'secureClientPort'],
    ...['maxClientCnxns', 'snapCount', 'preAllocSize', 'standaloneEnabled', 'reconfigEnabled'],
    ...['autopurge.snapRetainCount', 'autopurge.purgeInterval', '4lw.commands.whitelist'],
    ...['admin.enableServer', 'admin.serverPort', 'dynamicConfigFile'],
    ...['quorumListenOnAllIPs', 'metricsProvider.className'],
  ],
  ignored: ['initLimit'],
};
