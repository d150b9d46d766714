/**
 * The keywords of `keepalived.conf` that are read, and the effects of the others.
 * Source: keepalived 2.3, core/global_parser.c and vrrp/vrrp_parser.c.
 */
import { harmless } from '../../../unmodelled/effects.ts';
import { KeyTable } from '../../../unmodelled/key-table.ts';
import { ACCESS, ADDRESS, FAILOVER, LOGGING } from '../../../unmodelled/tool-rules.ts';

export const KEEPALIVED_READ: readonly string[] = [
  ...['global_defs', 'router_id', 'vrrp_instance', 'vrrp_script', 'vrrp_track_process', 'state'],
  ...['virtual_router_id', 'priority', 'advert_int', 'preempt', 'nopreempt', 'unicast_peer'],
  ...['unicast_src_ip', 'mcast_src_ip', 'virtual_ipaddress', 'virtual_ipaddress_excluded'],
  ...['track_script', 'track_process', 'script', 'process', 'interval', 'weight', 'fall', 'rise'],
  ...['vrrp_sync_group', 'group'],
];

export const KEEPALIVED_KEYS: KeyTable = new KeyTable(FAILOVER, [
  [
    LOGGING,
    `notification_email* smtp_* no_email_faults enable_snmp* enable_traps snmp_* enable_dbus dbus_*
    debug process_name*`,
  ],
  [
    ACCESS,
    `script_user enable_script_security user umask authentication vrrp_iptables nftables* accept
    vrrp_skip_check_adv_addr skip_check_adv_addr check_unicast_src vrrp_check_unicast_src`,
  ],
  [
    ADDRESS,
    `interface dynamic_interfaces use_vmac* vmac_* virtual_routes virtual_rules promote_secondaries
    vrrp_mcast_group* vrrp_version version`,
  ],
  [harmless('it acts only through a virtual_server'), 'lvs_* checker_*'],
  [
    harmless("it only schedules keepalived's own process"),
    'max_auto_priority vrrp_priority vrrp_rt_priority vrrp_no_swap',
  ],
  [harmless('it only says how a check is run'), 'param_match full_command init_fail timeout'],
  [harmless('a simulated announcement is not lost'), 'garp_* vrrp_garp_* vrrp_gna_interval'],
  [
    harmless('a simulated host loses all of its network at once'),
    'track_interface dont_track_primary linkbeat_*',
  ],
  [{ gap: 'wiring' }, 'virtual_server* include* vrrp_strict'],
]);
