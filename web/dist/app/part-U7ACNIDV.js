import{e as o,f as r,g as m}from"./part-Y6JKY4RV.js";import"./part-B53DSQOY.js";export{r as setNotifications,o as showNotification,m as useNotifications};
