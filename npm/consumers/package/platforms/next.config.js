export default {
  // By default, a build may ask the network about upgrades.
  experimental: { agentUpgrade: false, cpus: 1 },
};
