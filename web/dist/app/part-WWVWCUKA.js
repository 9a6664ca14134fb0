import{e as o,f as r,g as m}from"./part-BCK5QSPR.js";import"./part-3JGV3J2G.js";export{r as setNotifications,o as showNotification,m as useNotifications};
