/*M!999999\- enable the sandbox mode */
-- A dump of Nacos 2, in the forms that mysqldump writes.
/*!40101 SET NAMES utf8mb4 */;
/*!40101 SET @OLD_SQL_MODE=@@SQL_MODE, SQL_MODE='NO_AUTO_VALUE_ON_ZERO' */;
CREATE DATABASE /*!32312 IF NOT EXISTS*/ `shop-config` /*!40100 DEFAULT CHARACTER SET utf8mb4 */;
USE `shop-config`;

DROP TABLE IF EXISTS `config_info`;
CREATE TABLE `config_info` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT COMMENT '编号; it''s (the) id',
  `data_id` varchar(255) NOT NULL,
  `group_id` varchar(128) DEFAULT NULL,
  `content` longtext NOT NULL,
  `md5` varchar(32) DEFAULT NULL,
  `gmt_modified` datetime NOT NULL DEFAULT current_timestamp(),
  `app_name` varchar(128) DEFAULT NULL,
  `tenant_id` varchar(128) DEFAULT '',
  `c_desc` varchar(256) DEFAULT NULL,
  `type` varchar(64) DEFAULT NULL,
  `encrypted_data_key` varchar(1024) NOT NULL DEFAULT '',
  PRIMARY KEY (`id`),
  UNIQUE KEY `name` (`data_id`,`group_id`,`tenant_id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
LOCK TABLES `config_info` WRITE;
/*!40000 ALTER TABLE `config_info` DISABLE KEYS */;
INSERT INTO `config_info` VALUES
(1,'flow-rules','G','[\"限流\",\r\n 1]','0cc175b9c0f1b6a831c399e269772661','2020-01-02 03:04:05','gate','shop','规则','json',''),
(2,'cart.yml','G','a: 1
b: \'C:\\\\\'\n',NULL,'2020-01-02 03:04:05',NULL,'shop',NULL,'yaml',''),
(3,'cipher-kms-key','G','c2VjcmV0',NULL,'2020-01-02 03:04:05',NULL,'shop-unlisted',NULL,NULL,'a2V5');
/*!40000 ALTER TABLE `config_info` ENABLE KEYS */;
UNLOCK TABLES;

INSERT INTO `config_tags_relation` VALUES (1,'pay','','flow-rules','G','shop',1),(1,'eu',NULL,'flow-rules','G','shop',2);
INSERT INTO `config_info_beta` (`data_id`, `group_id`, `tenant_id`, `content`) VALUES ('cart.yml','G','shop','a: 2');
INSERT INTO `his_config_info` VALUES (1,'a);(\'',_binary '\0'),(2,'INSERT INTO config_info',NOW());
INSERT INTO `tenant_info` VALUES (1,'1','shop','商店','The shop','nacos',1,1);
INSERT INTO `users` VALUES ('shop-mei','HASH',1);
INSERT INTO `roles` VALUES ('shop-mei','shop-team');
INSERT INTO `permissions` VALUES ('shop-team','shop:*:*','r');
/*!40101 SET SQL_MODE=@OLD_SQL_MODE */;
