import{e as o,f as r,g as m}from"./part-3HCENASF.js";import"./part-ALEBXD2K.js";export{r as setNotifications,o as showNotification,m as useNotifications};
