/** Names a cost-free host. There is one per purpose and zone, such as `clients@a`. */
export function freeHostName(use: string, zone: string): string {
  return `${use}@${zone}`;
}
