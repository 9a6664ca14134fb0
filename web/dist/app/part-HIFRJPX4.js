import{e as o,f as r,g as m}from"./part-HRWAVMBR.js";import"./part-2DC3HAU6.js";export{r as setNotifications,o as showNotification,m as useNotifications};
